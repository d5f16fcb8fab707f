package dev.concordat.verification.conversations.bank;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.client.RestClient;

/** Runs the steps of a transfer, with the usual combinations of annotations. */
@Service
public class Transfers {

    private final Balances accounts;
    private final RestClient http;
    private final Map<Integer, CompletableFuture<Boolean>> pauses = new ConcurrentHashMap<>();

    Transfers(Balances accounts, RestClient.Builder builder) {
        this.accounts = accounts;
        this.http = builder.build();
    }

    @GlobalTransactional
    public void inConversation(Transfer transfer) {
        run(transfer);
    }

    @GlobalTransactional
    @Transactional
    public void inOneLocalTransaction(Transfer transfer) {
        run(transfer);
    }

    @GlobalTransactional(idempotencyKey = "#p0", prepare = Prepare.ON_RETURN)
    public void withKey(String key, Transfer transfer) {
        run(transfer);
    }

    @GlobalTransactional(idempotencyKey = "#p0")
    public void withKeyInConversation(String key, Transfer transfer) {
        run(transfer);
    }

    public boolean isPaused(int account) {
        return pauses.containsKey(account);
    }

    public void resume(int account) {
        pause(account).complete(true);
    }

    private CompletableFuture<Boolean> pause(int account) {
        return pauses.computeIfAbsent(
                account, unused -> new CompletableFuture<Boolean>().orTimeout(2, TimeUnit.MINUTES));
    }

    private void run(Transfer transfer) {
        for (String step : transfer.steps()) {
            switch (step) {
                case Transfer.LOCAL -> accounts.post(transfer.account());
                case Transfer.PAUSE -> pause(transfer.account()).join();
                default ->
                    http.post()
                            .uri(step + "/accounts/" + transfer.account())
                            .retrieve()
                            .toBodilessEntity();
            }
        }
    }
}
