# The options of one member. Start it with: pharos --config-file pharos.yml
# docs/reference/configuration.md describes all options. ${config-dir} is the directory of this file.

name:
listen-client-urls:
advertise-client-urls:
listen-peer-urls:
initial-advertise-peer-urls:
data-dir: ${config-dir}/data

# These options matter only while the member has no data.
initial-cluster:
initial-cluster-token: @TOKEN@
bootstrap-file: ${config-dir}/bootstrap

client-transport-security:
  cert-file: ${config-dir}/tls/server.pem
  key-file: ${config-dir}/tls/server.key

peer-transport-security:
  cert-file: ${config-dir}/tls/peer.pem
  key-file: ${config-dir}/tls/peer.key
  trusted-ca-file: ${config-dir}/tls/peer-ca.pem
  crl-file: ${config-dir}/tls/peer.crl
  client-cert-auth: true
  # This CA signs only for members, so they may connect from any address, as they do behind NAT.
  skip-client-san-verification: true

reject-empty-passwords: true
enable-v2: false
audit-log: ${config-dir}/audit.log
local-snapshot-dir: ${config-dir}/snapshots

# The members compare their data at each start, after compactions, and every hour (in nanoseconds).
feature-gates: InitialCorruptCheck=true,CompactHashCheck=true
corrupt-check-time: 3600000000000
