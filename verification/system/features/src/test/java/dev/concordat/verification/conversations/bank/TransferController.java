package dev.concordat.verification.conversations.bank;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import java.util.UUID;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.ResourceAccessException;

/** Begins transfers. Each response is {@link #COMMITTED}, or the reason of the failure. */
@RestController
record TransferController(Transfers transfers) {

    static final String COMMITTED = "committed";
    static final String OVERLOADED = "overloaded";

    @PostMapping("/conversation")
    String conversation(@RequestBody Transfer transfer) {
        return outcome(() -> transfers.inConversation(transfer));
    }

    @PostMapping("/one-local-transaction")
    String oneLocalTransaction(@RequestBody Transfer transfer) {
        return outcome(() -> transfers.inOneLocalTransaction(transfer));
    }

    @PostMapping("/key")
    String key(@RequestBody Transfer transfer) {
        return outcome(() -> transfers.withKey(UUID.randomUUID().toString(), transfer));
    }

    @PostMapping("/key-in-conversation")
    String keyInConversation(@RequestBody Transfer transfer) {
        return outcome(() -> transfers.withKeyInConversation(UUID.randomUUID().toString(), transfer));
    }

    @PostMapping("/paused/{account}")
    String isPaused(@PathVariable("account") int account) {
        return String.valueOf(transfers.isPaused(account));
    }

    @PostMapping("/resume/{account}")
    void resume(@PathVariable("account") int account) {
        transfers.resume(account);
    }

    static String outcome(Runnable transfer) {
        try {
            transfer.run();
            return COMMITTED;
        } catch (GlobalTransactionAbortedException e) {
            return e.reason();
        } catch (HttpServerErrorException.ServiceUnavailable e) {
            return OVERLOADED;
        } catch (HttpServerErrorException.BadGateway | ResourceAccessException e) {
            return "lost-call";
        } catch (RuntimeException e) {
            return e instanceof BranchRefusedException refused && refused.isOverload() ? OVERLOADED : e.toString();
        }
    }
}
