package dev.concordat.verification.twophasecommit.lines;

import dev.concordat.verification.bookshop.BranchStoreClient;
import dev.concordat.verification.bookshop.Checkout;
import dev.concordat.verification.bookshop.Notices;
import dev.concordat.verification.bookshop.Sales;
import java.util.concurrent.CancellationException;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Lets a test run a {@link Case} in a bookshop process. */
@RestController
public class CaseController {

    private final Checkout checkout;
    private final Case.Shop shop;
    private final ApplicationAvailability availability;

    CaseController(
            Checkout checkout,
            Sales sales,
            BranchStoreClient branchStoreClient,
            Notices notices,
            ApplicationAvailability availability) {
        this.checkout = checkout;
        this.shop = new Case.Shop(sales, branchStoreClient, notices);
        this.availability = availability;
    }

    @GetMapping("/cases/state")
    String state() {
        return availability.getReadinessState() + " " + SpringBootVersion.getVersion();
    }

    @GetMapping("/cases/events")
    String events() {
        return String.join(" ", shop.notices().received());
    }

    @PostMapping("/cases/{name}/{book}/commit")
    String commit(@PathVariable("name") Case work, @PathVariable("book") String book) throws Exception {
        checkout.buy(() -> work.run(shop, book));
        return "committed";
    }

    @PostMapping("/cases/{name}/{book}/abort")
    String abort(@PathVariable("name") Case work, @PathVariable("book") String book) throws Exception {
        try {
            checkout.buy(() -> {
                work.run(shop, book);
                throw new CancellationException();
            });
            return "committed";
        } catch (CancellationException expected) {
            return "aborted";
        }
    }
}
