package dev.concordat.verification.soak;

import dev.concordat.participant.GlobalTransactional;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** The part of {@link OrderService} that is written like a monolith: plain statements, a task, a cache and a listener. */
@RestController
public class Purchases {

    private final PurchaseLines lines;
    private final OrderEvents events;
    private final RestClient stock;

    Purchases(
            PurchaseLines lines, OrderEvents events, RestClient.Builder http, @Value("${soak.stock}") String stockUrl) {
        this.lines = lines;
        this.events = events;
        this.stock = http.baseUrl(stockUrl).build();
    }

    @PostMapping("/purchase")
    @GlobalTransactional
    public void purchase(String order, boolean cancel) {
        lines.addFirst(order);
        events.publish(order);
        stock.post().uri("/reserve?order={order}", order).retrieve().toBodilessEntity();
        lines.copyFirst(order).join();
        stock.post().uri("/increase?order={order}", order).retrieve().toBodilessEntity();
        if (lines.count(order) != 2) {
            throw new IllegalStateException("The purchase " + order + " does not see its own lines");
        }
        if (cancel) {
            throw new Aborts.CancelledException();
        }
    }
}
