services:
  shop:
    image: shop:1
    deploy:
      replicas: 3
    environment:
      # Compose's DNS answers the name of a service with all its containers.
      JOIN: dns+shop:7946
      CLUSTER_SECRET: ${CLUSTER_SECRET:?make one with openssl rand -hex 32}
      SESSION_SECRET: ${SESSION_SECRET:?make one with openssl rand -hex 32}
      DATA_FILE: /data/cluster.db
    volumes:
      - data:/data
    # The gossip port stays unpublished.
    ports:
      - 127.0.0.1:3000-3002:3000
    # shutdown() takes up to 25 s; the default is 10 s.
    stop_grace_period: 30s
    healthcheck:
      test:
        [
          CMD,
          node,
          -e,
          "fetch('http://127.0.0.1:3000/ready').then(({ ok }) => process.exit(ok ? 0 : 1))",
        ]
      interval: 5s
      start_period: 60s
volumes:
  data:
