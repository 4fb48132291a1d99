package io.metastore.spring.config;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * One instance of a properties bean. It is destroyed when it has been replaced and the last call
 * through its proxy has returned. Thread-safe.
 *
 * @param bean what Spring's factory has returned
 * @param raw the bean without the proxies of Spring's aspects
 * @param users the calls in flight, plus one until the instance is replaced
 */
record BeanInstance(Object bean, Object raw, AtomicInteger users, Runnable destruction) {
  /** Returns false if the instance is destroyed. */
  boolean acquire() {
    return users.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
  }

  void release() {
    if (users.decrementAndGet() == 0) {
      destruction.run();
    }
  }
}
