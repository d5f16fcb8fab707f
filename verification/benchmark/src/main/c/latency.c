/* Delays the packets of NFQUEUE 0 by half a millisecond and keeps their order. Unlike netem, it works on minimal kernels. */
#include <arpa/inet.h>
#include <libnetfilter_queue/libnetfilter_queue.h>
#include <linux/netfilter.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/select.h>
#include <time.h>

#define DELAY_MICROS 500
#define CAPACITY 32768

/* The kernel numbers the packets consecutively. */
static int64_t due[CAPACITY];
static uint32_t newest, released;

static int64_t micros(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000000LL + time.tv_nsec / 1000;
}

static int on_packet(struct nfq_q_handle *queue, struct nfgenmsg *message, struct nfq_data *packet, void *context) {
    newest = ntohl(nfq_get_msg_packet_hdr(packet)->packet_id);
    due[newest % CAPACITY] = micros() + DELAY_MICROS;
    return 0;
}

/* Returns the microseconds until the next packet is due. */
static int64_t release_due(struct nfq_q_handle *queue) {
    int64_t now = micros();
    uint32_t before = released;
    while (released != newest && due[(released + 1) % CAPACITY] <= now) {
        released++;
    }
    if (released != before) {
        nfq_set_verdict_batch(queue, released, NF_ACCEPT);
    }
    return released == newest ? 999999 : due[(released + 1) % CAPACITY] - now;
}

int main(void) {
    struct nfq_handle *library = nfq_open();
    struct nfq_q_handle *queue = library == NULL ? NULL : nfq_create_queue(library, 0, on_packet, NULL);
    if (queue == NULL || nfq_set_mode(queue, NFQNL_COPY_META, 0) < 0 || nfq_set_queue_maxlen(queue, CAPACITY) < 0) {
        perror("nfqueue");
        return 1;
    }
    nfnl_rcvbufsiz(nfq_nfnlh(library), CAPACITY * 1024);
    prctl(PR_SET_TIMERSLACK, 1000);
    puts("ready");
    fflush(stdout);
    for (int socket = nfq_fd(library);;) {
        struct timeval timeout = {.tv_usec = release_due(queue)};
        fd_set readable;
        FD_ZERO(&readable);
        FD_SET(socket, &readable);
        if (select(socket + 1, &readable, NULL, NULL, &timeout) > 0) {
            char buffer[8192];
            ssize_t length = recv(socket, buffer, sizeof buffer, 0);
            nfq_handle_packet(library, buffer, length < 0 ? 0 : (int)length);
        }
    }
}
