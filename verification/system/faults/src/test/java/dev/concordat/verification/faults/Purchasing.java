package dev.concordat.verification.faults;

import dev.concordat.participant.GlobalTransactional;
import org.springframework.web.client.RestClient;

/** The initiator's method. It ignores the bodies of the responses. */
class Purchasing {

    private final Entries entries;
    private final RestClient http;

    Purchasing(Entries entries, RestClient.Builder builder) {
        this.entries = entries;
        this.http = builder.build();
    }

    @GlobalTransactional
    public void buy(Purchase purchase) {
        entries.add(purchase.id(), Purchase.FIRST_PART);
        purchase.firstCalls().forEach(url -> call(url, purchase.id(), Purchase.FIRST_PART));
        entries.add(purchase.id(), Purchase.SECOND_PART);
        purchase.secondCalls().forEach(url -> call(url, purchase.id(), Purchase.SECOND_PART));
    }

    /** Uses PUT, which nginx repeats at another instance after an error. */
    public void call(String url, long purchase, String part) {
        http.put()
                .uri(url + "/entries/{purchase}/{part}", purchase, part)
                .retrieve()
                .toBodilessEntity();
    }
}
