package io.metastore.api.provider;

/**
 * Former name of a service. Its providers are used if there is none under the present name.
 *
 * @deprecated use {@link io.metastore.api.EmbeddedProvider}
 */
@Deprecated
public interface EmbeddedProvider extends io.metastore.api.EmbeddedProvider {}
