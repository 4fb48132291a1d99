/** A clustered Vert.x program whose instances need no server. */
package example.greetings;
