package dev.concordat.verification.probe;

import java.net.URI;
import java.util.concurrent.CompletableFuture;
import okhttp3.ResponseBody;
import retrofit2.http.GET;
import retrofit2.http.POST;
import retrofit2.http.Url;

/** The probe's endpoints as a Retrofit interface, whose futures complete in OkHttp's callbacks. */
interface ProbeRetrofit {

    @GET
    CompletableFuture<ResponseBody> get(@Url URI address);

    @POST
    CompletableFuture<ResponseBody> post(@Url URI address);
}
