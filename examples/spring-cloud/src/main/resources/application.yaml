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
    cluster:
      name: app${instance}
      members:
        - app1=http://127.0.0.1:23801
        - app2=http://127.0.0.1:23802
        - app3=http://127.0.0.1:23803
  discovery:
    hostname: 127.0.0.1
    instance-id: app${instance}
    heartbeat.ttl: 3s
