package io.metastore.api.provider;

/**
 * Former name of a service. Its providers are used if there is none under the present name.
 *
 * @deprecated use {@link io.metastore.api.RemoteProvider}
 */
@Deprecated
public interface RemoteProvider extends io.metastore.api.RemoteProvider {}
