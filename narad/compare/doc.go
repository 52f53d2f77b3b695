// Package compare shows whether a child has the records of its parent, through the public API alone and while both are in use.
//
// It promises: each record is read once, by a replay, which no consumer notices; memory is a few buffers, and 6 KiB for each 65,536 records;
// a record that could not be read is an error and never a finding.
//
// A copy does not say where it came from, and may lie in any partition. So each record becomes a row of digests and its position, the
// rows of each side are sorted on disk, and the two tables are joined. Records with equal key and payload cannot be told apart: they are
// counted, and one is out of order only if no choice among its copies could make it right.
//
// The child owes what the parent had when the comparison began. The parent is read further than that, to where it stood after the child's
// end was fixed, so that copies of newer records are recognised.
//
// Refused: a window that slides over both sides (partitions are copied independently, so a copy may be any distance away), and sums over
// ranges (a doubled record changes them, and they name no offset).
package compare
