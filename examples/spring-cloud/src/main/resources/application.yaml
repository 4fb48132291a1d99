spring:
  application.name: orders
  config.import: "metastore:"

server:
  address: 127.0.0.1
  port: 808${instance}

metastore:
  embedded:
    directory: data/app${instance}
    client-address: 127.0.0.1:2379${instance}
    maintenance.history: 1h
  auto-cluster:
    token: orders
    addresses: 127.0.0.1:23801, 127.0.0.1:23802, 127.0.0.1:23803
  discovery:
    hostname: 127.0.0.1
    instance-id: app${instance}
    heartbeat.ttl: 3s
