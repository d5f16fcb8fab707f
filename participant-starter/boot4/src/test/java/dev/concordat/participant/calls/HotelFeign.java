package dev.concordat.participant.calls;

import java.net.URI;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;

/** An OpenFeign client for another service. */
@FeignClient(name = "hotel-feign", url = "${hotel.url:}")
interface HotelFeign {

    @PostMapping("/write/{text}")
    String write(@PathVariable("text") String text);

    @GetMapping("/write/{text}")
    String writeAt(URI base, @PathVariable("text") String text);

    @PostMapping("/see-other/{text}")
    String seeOther(@PathVariable("text") String text);
}
