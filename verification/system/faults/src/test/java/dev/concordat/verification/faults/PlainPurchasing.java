package dev.concordat.verification.faults;

import dev.concordat.verification.site.PlainCaller;
import dev.concordat.verification.site.PlainCaller.Response;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;

/** Makes a purchase as a plain REST caller, with the same entries and responses as {@link Purchasing}. Thread-safe. */
final class PlainPurchasing {

    /** The same as the initiator's defaults. */
    private static final String BEGIN = "{\"timeout\": \"PT30S\"}";

    /** The same as the services' read timeout. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration BACK_OFF = Duration.ofMillis(200);

    private final AtomicInteger requests = new AtomicInteger();
    private final Shop shop;

    PlainPurchasing(Shop shop) {
        this.shop = shop;
    }

    String buy(Purchase purchase, Runnable betweenParts) {
        PlainCaller caller = atAnyNode(
                        node -> PlainCaller.begin(node, BEGIN, REQUEST_TIMEOUT),
                        begun -> !begun.context().isEmpty())
                .orElse(null);
        if (caller == null) {
            return ShopController.ABORTED + "not begun";
        }
        int calls = 0;
        try {
            calls += call(caller, purchase.firstCalls(), purchase.id(), Purchase.FIRST_PART);
            betweenParts.run();
            calls += call(caller, purchase.secondCalls(), purchase.id(), Purchase.SECOND_PART);
        } catch (CompletionException | IllegalStateException failure) {
            atAnyNode(node -> caller.at(node).decide("abort", ""), PlainPurchasing::isFinal);
            return ShopController.ABORTED + failure;
        }
        // Responds before phase two, so that a fault can follow the response.
        String commit = "{\"calls\": " + calls + ", \"await\": \"decision\"}";
        return atAnyNode(node -> caller.at(node).decide("commit", commit), PlainPurchasing::isFinal)
                .map(PlainPurchasing::describe)
                .orElse(ShopController.UNKNOWN + "no coordinator responded");
    }

    private static boolean isFinal(Response response) {
        return response.status() < 500;
    }

    /** Calls the order service and the URLs, and returns the number of calls. It repeats a call once after a server error. */
    private int call(PlainCaller caller, List<String> urls, long purchase, String part) {
        List<String> services = new ArrayList<>(urls);
        services.addFirst(shop.service(Role.ORDER).holder().url().toString());
        for (String service : services) {
            String url = service + "/entries/" + purchase + "/" + part;
            Response first = caller.put(url);
            Response response = isFinal(first) ? first : caller.put(url);
            if (response.status() != 200) {
                throw new IllegalStateException(url + " returned " + response);
            }
        }
        return services.size();
    }

    /** The audit rejects a response that is neither a commit nor an abort. */
    static String describe(Response commit) {
        if (commit.status() == 200) {
            return ShopController.COMMITTED;
        }
        return (commit.problem().equals("409 transaction-aborted") ? ShopController.ABORTED : "") + commit;
    }

    /** Sends the request to the coordinators in turn, until a result is usable. */
    private <T> Optional<T> atAnyNode(Function<URI, T> request, Predicate<T> usable) {
        long end = System.nanoTime() + Shop.LIMIT.dividedBy(2).toNanos();
        for (int node = requests.incrementAndGet(); System.nanoTime() < end; node++) {
            try {
                T result = request.apply(shop.coordinators()
                        .get(node % shop.coordinators().size())
                        .url());
                if (usable.test(result)) {
                    return Optional.of(result);
                }
            } catch (CompletionException unreachable) {
                // The next node either knows the result or produces it.
            }
            LockSupport.parkNanos(BACK_OFF.toNanos());
        }
        return Optional.empty();
    }
}
