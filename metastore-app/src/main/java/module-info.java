/**
 * Server program: etcd's gRPC services and HTTP endpoints over a node, settings, and the command
 * line. It requires each Netty module by name, because gRPC is an automatic module without
 * requirements.
 */
module io.metastore.app {
  requires io.metastore.backup;
  requires io.metastore.bench;
  requires io.metastore.client.plain;
  requires io.metastore.raft;
  requires io.metastore.tools;
  requires bcrypt;
  requires ch.qos.logback.classic;
  requires ch.qos.logback.core;
  requires com.fasterxml.jackson.core;
  requires com.google.common;
  requires info.picocli;
  requires io.grpc;
  requires io.grpc.internal;
  requires io.grpc.netty;
  requires io.grpc.protobuf;
  requires io.grpc.services;
  requires io.grpc.stub;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.codec.http2;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires io.prometheus.metrics.core;
  requires io.prometheus.metrics.instrumentation.jvm;
  requires io.prometheus.metrics.model;
  requires io.prometheus.writer.text;
  requires java.management;
  requires java.naming;
  requires jdk.jfr; // without it the JVM offers no diagnostic commands through JMX
  requires jdk.management;
  requires jdk.naming.dns;
  requires jdk.net;
  requires java.logging;
  requires jul.to.slf4j;
  requires org.jose4j;
  requires org.slf4j;
  requires org.snakeyaml.engine.v2;
  requires static org.jspecify;

  uses io.metastore.api.storage.StorageEngineProvider;

  provides ch.qos.logback.classic.spi.Configurator with
      io.metastore.app.logging.DefaultConfigurator;
  provides io.metastore.raft.embedded.FrontEndProvider with
      io.metastore.app.server.EmbeddedFrontEnd;

  opens io.metastore.app.cli to
      info.picocli;
}
