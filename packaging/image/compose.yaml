# Three members on one machine, without TLS. Clients on that machine use 127.0.0.1:2379, 127.0.0.1:22379 and
# 127.0.0.1:32379. compose.auth.yaml adds authentication, by the setting initial-root-password-file.
name: metastore

x-member: &member
  image: ${METASTORE_IMAGE:-metastore:0.10.0-SNAPSHOT}
  pull_policy: never
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  mem_limit: 512m
  # Enough for a fixed list of members. With archive-restore, a stop needs up to 720s.
  stop_grace_period: 15s
  environment:
    METASTORE_LISTEN_PEER_URLS: http://0.0.0.0:2380
    METASTORE_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    METASTORE_INITIAL_CLUSTER: n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380

services:
  n1:
    <<: *member
    command: serve --name=n1 --advertise-client-urls=http://n1:2379 --initial-advertise-peer-urls=http://n1:2380
    ports: ["127.0.0.1:2379:2379"]
    volumes: ["n1:/var/lib/metastore"]
  n2:
    <<: *member
    command: serve --name=n2 --advertise-client-urls=http://n2:2379 --initial-advertise-peer-urls=http://n2:2380
    ports: ["127.0.0.1:22379:2379"]
    volumes: ["n2:/var/lib/metastore"]
  n3:
    <<: *member
    command: serve --name=n3 --advertise-client-urls=http://n3:2379 --initial-advertise-peer-urls=http://n3:2380
    ports: ["127.0.0.1:32379:2379"]
    volumes: ["n3:/var/lib/metastore"]

volumes:
  n1:
  n2:
  n3:
