package example;

import io.metastore.api.*;

public class Hello {
  public static void main(String[] arguments) {
    try (Metastore store = Metastore.inMemory().open()) {
      store.put("/greeting", "hello");
      System.out.println(store.get("/greeting").orElseThrow().valueText());
    }
  }
}
