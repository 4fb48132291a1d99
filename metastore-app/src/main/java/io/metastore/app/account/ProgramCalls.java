package io.metastore.app.account;

import com.google.protobuf.MessageLite;
import io.metastore.core.MetadataStore;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.raft.embedded.NodeMonitor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Meters for the calls of the program that embeds a member, which is one caller. Thread-safe. */
public final class ProgramCalls {
  private final Accounts accounts;
  private final Account account;

  /** Opens the program's account. */
  public ProgramCalls(Accounts accounts) {
    this.accounts = accounts;
    account = new Account(CallOrigin.PROGRAM, "", "");
  }

  /** Begins to measure a request. */
  public NodeMonitor.RequestMeter request(String method, MessageLite request) {
    CallMeter meter = new CallMeter(accounts, account, method);
    meter.started(request);
    long began = accounts.nowNanos();
    return new NodeMonitor.RequestMeter() {
      @Override
      public MetadataStore admitted(MetadataStore store) {
        meter.waited(accounts.nowNanos() - began);
        return store.as(Identity.TRUSTED, meter);
      }

      @Override
      public void answered(@Nullable MessageLite response) {
        meter.answered(response == null ? 0 : response.getSerializedSize());
        meter.ended();
      }
    };
  }

  /** Lists a watch until its meter is closed. */
  public NodeMonitor.WatchMeter watch(WatchCreateRequest request) {
    OpenWatch watch = new OpenWatch(request);
    accounts.watching().add(watch);
    return watch;
  }

  private final class OpenWatch implements NodeMonitor.WatchMeter, TrafficReports.WatchingCall {
    private final CallMeter meter = new CallMeter(accounts, account, "Watch");
    private final WatchCreateRequest request;

    OpenWatch(WatchCreateRequest request) {
      this.request = request;
    }

    @Override
    public Account account() {
      return account;
    }

    @Override
    public void forEachWatch(Consumer<WatchCreateRequest> action) {
      action.accept(request);
    }

    @Override
    public void sent(WatchResponse response) {
      meter.sent(response);
    }

    @Override
    public void close() {
      accounts.watching().remove(this);
    }
  }
}
