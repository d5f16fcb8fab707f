package dev.concordat.verification.lra;

import jakarta.inject.Singleton;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.eclipse.microprofile.lra.annotation.Compensate;
import org.eclipse.microprofile.lra.annotation.Complete;
import org.eclipse.microprofile.lra.annotation.Status;
import org.eclipse.microprofile.lra.annotation.ws.rs.LRA;

/** One participant for each item. The hotel's compensation blocks until the test releases it. */
@Singleton
@Path("/bookings/{item}")
public class BookingResource {

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final CountDownLatch released = new CountDownLatch(1);

    @PUT
    @Path("/book")
    @LRA(end = false)
    public String book(@HeaderParam(LRA.LRA_HTTP_CONTEXT_HEADER) String lra) {
        return lra;
    }

    @PUT
    @Path("/book-nested")
    @LRA(LRA.Type.NESTED)
    public String bookNested(@HeaderParam(LRA.LRA_HTTP_CONTEXT_HEADER) String lra) {
        return lra;
    }

    @PUT
    @Path("/end/{status}")
    @LRA(LRA.Type.MANDATORY)
    public Response end(@PathParam("status") int status) {
        return Response.status(status).build();
    }

    @PUT
    @Path("/complete")
    @Complete
    public Response complete(@PathParam("item") String item) {
        events.add("completed " + item);
        return Response.ok().build();
    }

    @PUT
    @Path("/compensate")
    @Compensate
    public Response compensate(@PathParam("item") String item) throws InterruptedException {
        if (item.equals("hotel")) {
            events.add("compensating " + item);
            released.await();
        }
        events.add("compensated " + item);
        return Response.ok().build();
    }

    @GET
    @Path("/status")
    @Status
    public String status(@PathParam("item") String item) {
        return Stream.of("Compensated", "Compensating", "Completed")
                .filter(status -> events.contains(status.toLowerCase(Locale.ROOT) + " " + item))
                .findFirst()
                .orElse("Active");
    }

    @PUT
    @Path("/release")
    public Response release() {
        released.countDown();
        return Response.ok().build();
    }

    @GET
    @Path("/events")
    public String events() {
        return String.join(", ", events);
    }
}
