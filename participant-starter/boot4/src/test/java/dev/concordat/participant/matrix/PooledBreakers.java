package dev.concordat.participant.matrix;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.circuitbreaker.CircuitBreaker;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.ConfigBuilder;

/**
 * A circuit breaker factory that runs work on its own pool, as Spring Cloud's factory for Resilience4j does. One of its
 * breakers is open.
 */
class PooledBreakers extends CircuitBreakerFactory<String, ConfigBuilder<String>> implements AutoCloseable {

    static final String OPEN = "open";

    private final ExecutorService pool = Executors.newFixedThreadPool(1);

    private record Breaker(String id, ExecutorService pool) implements CircuitBreaker {

        @Override
        public <T> T run(Supplier<T> work, Function<@Nullable Throwable, T> fallback) {
            if (id.equals(OPEN)) {
                return fallback.apply(new IllegalStateException("the breaker is open"));
            }
            try {
                return pool.submit(work::get).get();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CompletionException(e);
            } catch (ExecutionException e) {
                return fallback.apply(e.getCause());
            }
        }
    }

    @Override
    public CircuitBreaker create(String id) {
        return new Breaker(id, pool);
    }

    @Override
    protected ConfigBuilder<String> configBuilder(String id) {
        return () -> id;
    }

    @Override
    public void configureDefault(Function<String, String> defaults) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
        pool.shutdownNow();
    }
}
