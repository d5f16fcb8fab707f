package dev.concordat.verification.bookshop;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.support.ServletUriComponentsBuilder;

/** The endpoints through which other shops sell books here. */
@RestController
@RequestMapping("/sales")
class SaleController {

    private final Sales sales;
    private final AsyncTaskExecutor executor;
    private final Set<String> attempted = ConcurrentHashMap.newKeySet();

    SaleController(Sales sales, AsyncTaskExecutor executor) {
        this.sales = sales;
        this.executor = executor;
    }

    @PostMapping("/{book}")
    String sell(@PathVariable("book") String book) {
        sales.sell(book);
        sales.writeToWarehouse(book);
        return "sold";
    }

    @PostMapping("/{book}/out-of-stock")
    String sellAndFail(@PathVariable("book") String book) {
        sales.sell(book);
        throw new ResponseStatusException(HttpStatus.CONFLICT, "out of stock");
    }

    @PostMapping("/{book}/second-attempt")
    String sellAtSecondAttempt(@PathVariable("book") String book) {
        sales.sell(book);
        if (attempted.add(book)) {
            throw new IllegalStateException("the first time");
        }
        return "sold";
    }

    @PostMapping("/{book}/see-other")
    ResponseEntity<Void> sellAndRedirect(@PathVariable("book") String book) {
        sales.sell(book);
        return ResponseEntity.status(HttpStatus.SEE_OTHER)
                .location(ServletUriComponentsBuilder.fromCurrentContextPath()
                        .path("/sales/{book}")
                        .build(book))
                .build();
    }

    @GetMapping("/{book}")
    String get(@PathVariable("book") String book) {
        return book;
    }

    @PostMapping("/{book}/later")
    CompletableFuture<String> sellAsync(@PathVariable("book") String book) {
        return CompletableFuture.supplyAsync(
                () -> {
                    sales.sell(book);
                    return "sold";
                },
                executor);
    }
}
