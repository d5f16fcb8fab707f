package dev.concordat.verification.bookshop;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.stereotype.Service;
import org.springframework.transaction.event.TransactionalEventListener;

/** Side work of a sale: asynchronous methods, a cached lookup and a transactional event listener. */
@Service
public class Notices {

    private final Sales sales;
    private final List<String> received = new CopyOnWriteArrayList<>();

    Notices(Sales sales) {
        this.sales = sales;
    }

    @Async
    public CompletableFuture<Void> sellAsync(String book) {
        sales.sell(book);
        return CompletableFuture.completedFuture(null);
    }

    @Async
    public CompletableFuture<Void> runAsync(Runnable work) {
        work.run();
        return CompletableFuture.completedFuture(null);
    }

    @Cacheable("titles")
    public String title(String book) {
        return "The book " + book;
    }

    @TransactionalEventListener
    public void onSold(Sales.Sold sold) {
        received.add(sold.writeToTenant());
    }

    public List<String> received() {
        return List.copyOf(received);
    }
}
