package io.metastore.spring.json;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.metastore.api.Codec;
import io.metastore.spring.store.StarterEnabled;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import tools.jackson.databind.json.JsonMapper;

/** The bean {@link JsonCodecs}. An application with both versions of Jackson gets version 3. */
@AutoConfiguration(
    afterName = {
      "org.springframework.boot.autoconfigure.jackson.JacksonAutoConfiguration",
      "org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration",
      "org.springframework.boot.jackson2.autoconfigure.Jackson2AutoConfiguration"
    })
@Conditional(StarterEnabled.class)
public final class JsonCodecsAutoConfiguration {
  JsonCodecsAutoConfiguration() {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(JsonMapper.class)
  static final class Jackson3 {
    @Bean
    @ConditionalOnSingleCandidate(JsonMapper.class)
    JsonCodecs metastoreJsonCodecs(JsonMapper mapper) {
      return new JsonCodecs(
          type -> {
            var known = mapper.constructType(type);
            return Codec.of(
                mapper.writerFor(known)::writeValueAsBytes, mapper.readerFor(known)::readValue);
          });
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(ObjectMapper.class)
  static final class Jackson2 {
    @Bean
    @ConditionalOnSingleCandidate(ObjectMapper.class)
    @ConditionalOnMissingBean(type = "tools.jackson.databind.json.JsonMapper")
    JsonCodecs metastoreJackson2Codecs(ObjectMapper mapper) {
      return new JsonCodecs(
          type -> {
            var known = mapper.constructType(type);
            return Codec.of(
                mapper.writerFor(known)::writeValueAsBytes, mapper.readerFor(known)::readValue);
          });
    }
  }
}
