# /etc/ml-server/config.yaml. docs/reference/configuration.md has all options.
memberlist:
  cluster_label: shop
  # The same list on every member. A cluster starts when most of these machines are on.
  join_members: [10.0.0.1:7946, 10.0.0.2:7946, 10.0.0.3:7946]
server:
  # Changes and values are served only at 127.0.0.1. With admin_token_file, also at other IPs, the host name and these names.
  allowed_hosts: [ml-server.example.com]
ring:
  # The instance takes its old place in the ring after a restart.
  tokens_file_path: /var/lib/ml-server/tokens
values:
  # The JSON values survive when all members stop.
  file_path: /var/lib/ml-server/values
