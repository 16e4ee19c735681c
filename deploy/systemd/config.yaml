# /etc/ml-server/config.yaml. docs/reference/configuration.md has all options.
memberlist:
  cluster_label: shop
  join_members: [10.0.0.1:7946, 10.0.0.2:7946]
server:
  # Requests that change something are accepted at IPs, localhost, the host name and these names.
  allowed_hosts: [ml-server.example.com]
ring:
  # With the default of 1, each restart fails writes.
  replication_factor: 3
  # The instance takes its old place in the ring after a restart.
  tokens_file_path: /var/lib/ml-server/tokens
values:
  # The JSON values survive when all members stop.
  file_path: /var/lib/ml-server/values
