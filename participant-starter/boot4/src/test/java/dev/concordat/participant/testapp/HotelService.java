package dev.concordat.participant.testapp;

import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.service.annotation.PostExchange;

/** An HTTP interface client for another service. */
public interface HotelService {

    @PostExchange("/write/{text}")
    String write(@PathVariable("text") String text);
}
