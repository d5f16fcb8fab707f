package dev.concordat.verification.conversations.bank;

import jakarta.persistence.EntityManager;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Reads before it writes. Under open-in-view, the request's persistence context then keeps its connection. */
@RestController
record ViewController(EntityManager entities, Transfers transfers) {

    @PostMapping("/read-then-conversation")
    String conversation(@RequestBody Transfer transfer) {
        read();
        return TransferController.outcome(() -> transfers.inConversation(transfer));
    }

    @PostMapping("/read-then-one-local-transaction")
    String oneLocalTransaction(@RequestBody Transfer transfer) {
        read();
        return TransferController.outcome(() -> transfers.inOneLocalTransaction(transfer));
    }

    @PostMapping("/read")
    String read() {
        return String.valueOf(
                entities.createNativeQuery("select count(*) from account").getSingleResult());
    }
}
