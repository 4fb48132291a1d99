package trial;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceConfiguration;
import java.nio.file.Path;

/** Hibernate generates classes, and needs java.beans, which only a full JDK has. */
final class Trial {
  @Entity(name = "Note")
  public static class Note {
    @Id private long id;
    private String content;

    public String getContent() {
      return content;
    }
  }

  static String writeAndRead(Path folder, String text) {
    try (EntityManagerFactory db =
        new PersistenceConfiguration("notes")
            .managedClass(Note.class)
            .property(PersistenceConfiguration.JDBC_URL, "jdbc:h2:" + folder.resolve("db"))
            .property(PersistenceConfiguration.SCHEMAGEN_DATABASE_ACTION, "create")
            .createEntityManagerFactory()) {
      Note note = new Note();
      note.content = text;
      db.runInTransaction(entities -> entities.persist(note));
      return db.callInTransaction(entities -> entities.getReference(Note.class, 0L).getContent());
    }
  }
}
