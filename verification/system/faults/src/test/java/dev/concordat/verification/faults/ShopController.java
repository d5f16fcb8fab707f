package dev.concordat.verification.faults;

import dev.concordat.participant.UnknownOutcomeException;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** The endpoints of the initiator and of the called services. */
@RestController
class ShopController {

    static final String COMMITTED = "committed";
    static final String ABORTED = "aborted: ";
    static final String UNKNOWN = "unknown: ";

    private final Purchasing purchasing;
    private final Entries entries;
    private final String relayTarget;

    ShopController(Purchasing purchasing, Entries entries, @Value("${shop.relay-target:}") String relayTarget) {
        this.purchasing = purchasing;
        this.entries = entries;
        this.relayTarget = relayTarget;
    }

    @PostMapping("/purchases")
    public String buy(@RequestBody Purchase purchase) {
        try {
            purchasing.buy(purchase);
            return COMMITTED;
        } catch (UnknownOutcomeException e) {
            return UNKNOWN + e;
        } catch (RuntimeException e) {
            return ABORTED + e;
        }
    }

    @Transactional
    @PutMapping("/entries/{purchase}/{part}")
    public void add(@PathVariable("purchase") long purchase, @PathVariable("part") String part) {
        entries.add(purchase, part);
    }

    /** Has a body, because Spring MVC responds with an empty 200 if a local transaction fails with an {@code EOFException}. */
    @Transactional
    @PutMapping("/local/{purchase}")
    public String addLocally(@PathVariable("purchase") long purchase) {
        entries.add(purchase, "local");
        return COMMITTED;
    }

    /** An instance with a relay target writes there and then fails. Any other instance succeeds without work. */
    @PutMapping("/relay/entries/{purchase}/{part}")
    public ResponseEntity<Void> relay(@PathVariable("purchase") long purchase, @PathVariable("part") String part) {
        if (relayTarget.isEmpty()) {
            return new ResponseEntity<>(HttpStatus.OK);
        }
        purchasing.call(relayTarget, purchase, part);
        return new ResponseEntity<>(HttpStatus.SERVICE_UNAVAILABLE);
    }
}
