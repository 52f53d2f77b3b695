name: narad
arch: ${ARCH}
platform: linux
version: ${VERSION}
maintainer: The Narad remote replication authors
description: |
  Message broker whose topics are copied to other clusters
  With chaos, the harness that breaks the way between two clusters and checks that nothing was lost.
license: Apache-2.0
section: net
priority: optional
depends: [adduser]
recommends: [ca-certificates]
contents:
  - {src: "${PROGRAMS}/narad", dst: /usr/bin/narad, expand: true, file_info: {mode: 0755}}
  - {src: "${PROGRAMS}/chaos", dst: /usr/bin/chaos, expand: true, file_info: {mode: 0755}}
  - {src: narad/deploy/debian/narad.service, dst: /usr/lib/systemd/system/narad.service, file_info: {mode: 0644}}
  - {src: narad/deploy/debian/narad.json, dst: /etc/narad/narad.json, type: config|noreplace, file_info: {mode: 0644}}
  - {src: narad/deploy/alerts.yaml, dst: /usr/share/narad/alerts.yaml, file_info: {mode: 0644}}
  - {src: narad/deploy/dashboard.json, dst: /usr/share/narad/dashboard.json, file_info: {mode: 0644}}
  - {src: LICENSE, dst: /usr/share/doc/narad/copyright, file_info: {mode: 0644}}
scripts:
  postinstall: narad/deploy/debian/postinst
  preremove: narad/deploy/debian/prerm
