/** Application whose instances coordinate through a store inside them. */
package example.reports;
