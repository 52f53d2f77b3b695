// Package explore looks for schedules that break the product. Run makes random scenarios from a seed, plays them in virtual time in worker
// processes, and makes the ones that fail as small as they can be. Soak is its mode for hours on real clusters: it plays rounds, which have several
// nodes on a side, and stops at the first broken promise. Both roll from the same parts, go through the same loop and keep the same account.
//
// Most schedules have one node on each side, and are about the link. Each eighth has three and three, uses the source as a queue too, and has the faults
// of clusters: between nodes, in a phase of a move, changes that a member misses, another cluster secret.
//
// It promises: a schedule or a round follows from the seed and its number alone, down to the byte; it is a valid scenario; it asks for nothing that
// the design does not owe (everything heals before the load ends, and there is traffic before, during and after each fault). A failure is kept as a
// scenario file that names its seed, its judge and the command that runs it again. What shrinks keeps failing by the same judge; a schedule that
// fails only now and then is tried more than once before a change to it counts as harmless.
//
// Of a soak: after every round, and before it ends, the report in its folder is whole: soak.json, index.html and summary.md are each replaced in one
// step and safe on the disk. It is never green before the soak has ended: until then its verdict is inconclusive. A violation keeps its round whole:
// scenario file, run folder with its page, versions, commands. An end by the context lets the round that runs take everything down and counts it as
// cut, not as inconclusive. A round that proved nothing is played once more at once, the same schedule, and why is kept; the last few folders of such
// tries stay. More than one in ten that proved nothing at the end, or several in a row at any time, and the soak proved nothing.
//
// Clusters do not live on from round to round. A judge knows a cluster's whole life then: nothing has been taken by retention, every node log and
// every request is at hand, and a round that fails needs no hours before it to fail again. Memory and disk stay bounded. What grows in one cluster
// over a day is not seen here; scenarios/cluster/day.yaml looks for that in virtual time, and a longer round for a quarter of an hour.
//
// Loops: Workers.Run has one goroutine for each worker and, while a schedule runs, one that reads the worker's answer; the loop of both modes has one
// that hands out schedules. All of them are waited for before Run or Soak returns, and its context ends them together with the worker processes.
//
// That it finds bugs is seen with one of harness/mutants built in; with drop-first-of-retry, position-ahead and advance-early one of the first four
// schedules of seed 1 fails:
//
//	patch -p1 < harness/mutants/bug-position-ahead.patch && make explore COUNT=4
//
// It refused: faults that never heal, answers that block a lane until an admin skips the record, and running schedules in the harness's own
// process, since a product that panics or hangs would take the explorer with it. Of a soak: shrinking, since a round takes minutes on real clusters;
// going on after a violation, since whoever reads the report in the morning wants the first; and rounds side by side, which would take the processor
// from each other's faults.
package explore
