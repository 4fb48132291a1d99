package example.reports;

import org.springframework.boot.context.properties.ConfigurationProperties;

/** Settings that can change while the application runs. */
@ConfigurationProperties("report")
public class ReportProperties {
  private String title = "Sales";

  public String getTitle() {
    return title;
  }

  public void setTitle(String title) {
    this.title = title;
  }
}
