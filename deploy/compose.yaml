# Three servers on one machine, at http://127.0.0.1:4040 to 4042. In this folder:
#   printf 'ML_CLUSTER_SECRET=%s\nML_ADMIN_TOKEN=%s\n' $(openssl rand -hex 32) $(openssl rand -hex 32) > .env
#   docker compose up --detach --wait
#   docker compose exec ml-server-0 ml-server kv put flags/dark-mode true
name: ml-server

x-server: &server # Build it first, as the first lines of the Dockerfile say.
  image: ml-server:0.12.0
  command:
    - -memberlist.join=ml-server-0:7946,ml-server-1:7946,ml-server-2:7946
    - -memberlist.cluster-label=ml-server
    - -values.file-path=/var/lib/ml-server/values
    - -secret.file=/etc/ml-server/secret
    # Changes and reads of values need this token. Commands in the container find it there.
    - -server.admin-token-file=/etc/ml-server/token
  secrets:
    - { source: secret, target: /etc/ml-server/secret }
    - { source: token, target: /etc/ml-server/token }
  restart: unless-stopped
  # Draining requests and leaving take up to 35 s; the default is 10 s.
  stop_grace_period: 60s
  healthcheck:
    test:
      [
        CMD,
        node,
        -e,
        "fetch('http://127.0.0.1:4040/ready').then(({ ok }) => process.exit(ok ? 0 : 1))",
      ]
    interval: 5s
    start_period: 60s

# Each server has its own volume, and a host name that names its instance in the ring. The gossip port stays unpublished.
services:
  ml-server-0:
    <<: *server
    hostname: ml-server-0
    ports: ["127.0.0.1:4040:4040"]
    volumes: ["data-0:/var/lib/ml-server"]
  ml-server-1:
    <<: *server
    hostname: ml-server-1
    ports: ["127.0.0.1:4041:4040"]
    volumes: ["data-1:/var/lib/ml-server"]
  ml-server-2:
    <<: *server
    hostname: ml-server-2
    ports: ["127.0.0.1:4042:4040"]
    volumes: ["data-2:/var/lib/ml-server"]

secrets:
  secret: { environment: ML_CLUSTER_SECRET }
  token: { environment: ML_ADMIN_TOKEN }

volumes:
  data-0:
  data-1:
  data-2:
