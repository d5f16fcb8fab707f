/** Black-box tests of deployments with real processes: load balancers, proxies, startup, shutdown and released versions. */
@NullMarked
package dev.concordat.verification.deployments;

import org.jspecify.annotations.NullMarked;
