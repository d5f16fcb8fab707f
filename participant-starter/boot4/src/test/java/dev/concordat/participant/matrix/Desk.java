package dev.concordat.participant.matrix;

import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** A controller that returns before its work is done. */
@RestController
class Desk {

    private final Around around;
    private final Ledger ledger;

    Desk(Around around, Ledger ledger) {
        this.around = around;
        this.ledger = ledger;
    }

    @PostMapping("/counter/{text}")
    String writeNow(@PathVariable("text") String text) {
        ledger.write(text);
        return text;
    }

    @PostMapping("/bare/{text}")
    void writeBare(@PathVariable("text") String text) {
        ledger.writeBare(text);
    }

    @PostMapping("/evict")
    String evict() {
        try {
            around.evict("inside");
            return "evicted";
        } catch (IllegalTransactionStateException e) {
            return e.toString();
        }
    }

    @PostMapping("/desk/{text}")
    void write(@PathVariable("text") String text) {
        around.forgotten(() -> ledger.write(text));
    }
}
