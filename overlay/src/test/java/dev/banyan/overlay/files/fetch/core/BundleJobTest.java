package dev.banyan.overlay.files.fetch.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.coordinator.Bundle;
import java.util.List;
import org.junit.jupiter.api.Test;

class BundleJobTest {
    private static final long TIMEOUT = BundleJob.TIMEOUT.toNanos();

    private final BundleJob job = new BundleJob(List.of(new Bundle.Part("a", 1), new Bundle.Part("b", 1)), 0);

    @Test
    void aPartIsDownloadedOnceAndOnlyUnderTheLease() {
        assertThat(job.beginDownload("a")).isFalse();
        job.leased(1, 0);
        assertThat(job.beginDownload("a")).isTrue();
        assertThat(job.beginDownload("a")).isFalse();
        assertThat(job.needed("a")).isTrue();
        job.settled("a", true, 0);
        assertThat(job.beginDownload("a")).isFalse();
        assertThat(job.needed("a")).isFalse();
        assertThat(job.isOver()).isFalse();
    }

    @Test
    void aFailedDownloadEndsTheLeaseAfterTheRunningOnes() {
        job.leased(1, 0);
        job.beginDownload("a");
        job.beginDownload("b");
        job.settled("a", false, 0);
        assertThat(job.isOver()).isFalse();
        job.settled("b", true, 0);
        assertThat(job.isOver()).isTrue();
        assertThat(job.isComplete()).isFalse();
    }

    @Test
    void anIdleLeaseExpires() {
        long idle = BundleJob.LEASE_IDLE_MAX.toNanos();
        job.leased(1, 0);
        job.beginDownload("a");
        job.settled("a", true, idle / 2);
        job.tick(idle);
        assertThat(job.isOver()).isFalse();
        job.tick(idle / 2 + idle);
        assertThat(job.phase()).isEqualTo(BundleJob.Phase.ENDED);
    }

    @Test
    void aSlowRegistryEndsTheLeaseAfterTheRunningDownloads() {
        long longest = BundleJob.LEASE_MAX.toNanos();
        job.leased(1, 0);
        job.beginDownload("a");
        job.tick(longest - 1);
        assertThat(job.phase()).isEqualTo(BundleJob.Phase.LEASED);
        job.tick(longest);
        assertThat(job.beginDownload("b")).isFalse();
        assertThat(job.isOver()).isFalse();
        job.settled("a", true, longest);
        assertThat(job.isOver()).isTrue();
    }

    @Test
    void anOrdinaryRequestForAPartEndsTheLease() {
        job.leased(1, 0);
        assertThat(job.needed("a")).isFalse();
        assertThat(job.isOver()).isTrue();
    }

    @Test
    void clientsStopWaitingForAPausedSender() {
        assertThat(job.offered(1)).isTrue();
        job.tick(TIMEOUT);
        assertThat(job.needed("a")).isTrue();
        job.tick(TIMEOUT + 1);
        assertThat(job.needed("a")).isFalse();
        assertThat(job.phase()).isEqualTo(BundleJob.Phase.TIMED_OUT);
    }

    @Test
    void aDamagedPartDoesNotEndTheTransferOfTheOthers() {
        job.offered(0);
        job.settled("a", false, 0);
        assertThat(job.needed("b")).isTrue();
    }

    @Test
    void aLateLeaseIsNotUsed() {
        job.tick(TIMEOUT);
        job.leased(7, TIMEOUT);
        assertThat(job.beginDownload("a")).isFalse();
        assertThat(job.grant()).isEqualTo(7);
    }
}
