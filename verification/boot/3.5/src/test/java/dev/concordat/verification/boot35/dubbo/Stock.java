package dev.concordat.verification.boot35.dubbo;

import java.util.concurrent.CompletableFuture;
import org.apache.dubbo.common.stream.StreamObserver;

/** Stores each request as a row. The request also selects how the provider responds. */
public interface Stock {

    String add(String request);

    CompletableFuture<String> addLater(String request);

    String addUnique(String request);

    void watch(String request, StreamObserver<String> response);
}
