/** The program requires only Vert.x, which finds the cluster manager on the module path. */
module example.greetings {
  requires io.vertx.core;
}
