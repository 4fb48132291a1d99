/** Service whose instances call each other by name and share a job, without a server. */
package example.orders;
