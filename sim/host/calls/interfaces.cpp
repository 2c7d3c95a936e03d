#include "sim/host/calls/interfaces.hpp"

#include "sim/host/system_files.hpp"

#include <cstring>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <sys/ioctl.h>

namespace glasslog::sim::host {
namespace {

// Both networks have a prefix of this length.
constexpr unsigned char network_prefix_bits = 8;
constexpr std::uint32_t network_mask = 0xFF00'0000;

struct Interface {
    int index = 0;
    std::string name;
    std::uint32_t address = 0;  // in the byte order of the network
    unsigned short hardware = 0;
    unsigned flags = 0;

    std::string hardware_address() const {
        return hardware == ARPHRD_LOOPBACK ? std::string(6, '\0') : "\x02\x42" + bytes_of(address);
    }
};

std::array<Interface, 2> interfaces_of(const GuestLaunch& launch) {
    constexpr unsigned up = IFF_UP | IFF_RUNNING;
    const std::uint32_t own = address_of_host(launch.hosts(), launch.name);
    return {Interface{1, "lo", htonl(INADDR_LOOPBACK), ARPHRD_LOOPBACK, up | IFF_LOOPBACK},
            Interface{2, "eth0", htonl(own), ARPHRD_ETHER, up}};
}

std::string route_attribute(unsigned short type, const std::string& value) {
    const auto size = static_cast<unsigned short>(sizeof(rtattr) + value.size());
    std::string bytes = bytes_of(rtattr{size, type}) + value;
    bytes.resize(RTA_ALIGN(bytes.size()));
    return bytes;
}

std::string link_record(const Interface& one) {
    return bytes_of(ifinfomsg{.ifi_type = one.hardware,
                              .ifi_index = one.index,
                              .ifi_flags = one.flags}) +
           route_attribute(IFLA_IFNAME, one.name + '\0') +
           route_attribute(IFLA_ADDRESS, one.hardware_address());
}

std::string address_record(const Interface& one) {
    return bytes_of(
               ifaddrmsg{AF_INET, network_prefix_bits, IFA_F_PERMANENT, 0, unsigned(one.index)}) +
           route_attribute(IFA_ADDRESS, bytes_of(one.address)) +
           route_attribute(IFA_LOCAL, bytes_of(one.address)) +
           route_attribute(IFA_LABEL, one.name + '\0');
}

// Its own port is 0, like that of the kernel.
class RouteSocket final : public Stream {
public:
    explicit RouteSocket(std::array<Interface, 2> interfaces)
        : interfaces_(std::move(interfaces)) {}

    unsigned events() override { return EPOLLOUT | (answers_.size() > 0 ? EPOLLIN : 0U); }

    OrErrno<std::string> read(std::size_t max, bool is_peek) override {
        if (answers_.size() == 0) return fail(EAGAIN);
        return answers_.take(max, is_peek, true);
    }

    Result write(std::string_view bytes) override {
        nlmsghdr request{};
        if (bytes.size() < sizeof request) return fail(EINVAL);
        if (answers_.size() >= buffer_bytes_max) return fail(ENOBUFS);
        std::memcpy(&request, bytes.data(), sizeof request);
        const auto answer = [&](unsigned short sort, const std::string& body) {
            const auto size = static_cast<unsigned>(sizeof request + body.size());
            answers_.push(bytes_of(nlmsghdr{size, sort, NLM_F_MULTI, request.nlmsg_seq, 0}) + body);
        };
        for (const Interface& one : interfaces_) {
            if (request.nlmsg_type == RTM_GETLINK) answer(RTM_NEWLINK, link_record(one));
            if (request.nlmsg_type == RTM_GETADDR) answer(RTM_NEWADDR, address_record(one));
        }
        answer(NLMSG_DONE, bytes_of(0));
        return bytes.size();
    }

private:
    std::array<Interface, 2> interfaces_;
    ByteQueue answers_;
};

void set_interface_address(ifreq& request, std::uint32_t address) {
    const sockaddr_in value{AF_INET, 0, {address}, {}};
    std::memcpy(&request.ifr_addr, &value, sizeof value);
}

// Without a buffer, the caller only wants to know its size.
Result list_interfaces(const Call& call) {
    auto list = TRY(call.memory.get<ifconf>(call.word(2)));
    std::string bytes;
    for (const Interface& one : interfaces_of(call.kernel.launch())) {
        ifreq entry{};
        one.name.copy(entry.ifr_name, sizeof entry.ifr_name - 1);
        set_interface_address(entry, one.address);
        if (list.ifc_buf == nullptr || std::ssize(bytes) + int{sizeof entry} <= list.ifc_len)
            bytes += bytes_of(entry);
    }
    if (list.ifc_buf != nullptr)
        TRY(call.memory.write(reinterpret_cast<Word>(list.ifc_buf), bytes));
    list.ifc_len = static_cast<int>(bytes.size());
    return call.memory.put(call.word(2), list);
}

}  // namespace

std::shared_ptr<Stream> make_route_socket(const Call& call) {
    return std::make_shared<RouteSocket>(interfaces_of(call.kernel.launch()));
}

Result describe_interfaces(const Call& call) {
    const auto question = static_cast<unsigned>(call.word(1));
    if (question == SIOCGIFCONF) return list_interfaces(call);
    if (question < SIOCGIFFLAGS || question > SIOCGIFINDEX) return fail(ENOTTY);
    auto request = TRY(call.memory.get<ifreq>(call.word(2)));
    const std::array interfaces = interfaces_of(call.kernel.launch());
    const std::string name(request.ifr_name, ::strnlen(request.ifr_name, sizeof request.ifr_name));
    const auto one = std::ranges::find(interfaces, name, &Interface::name);
    if (one == interfaces.end()) return fail(ENODEV);
    request.ifr_ifru = {};
    switch (question) {
        case SIOCGIFFLAGS:
            request.ifr_flags = static_cast<short>(one->flags);
            break;
        case SIOCGIFINDEX:
            request.ifr_ifindex = one->index;
            break;
        case SIOCGIFMTU:
            request.ifr_mtu = 1'500;
            break;
        case SIOCGIFADDR:
        case SIOCGIFNETMASK:
            set_interface_address(request,
                                  question == SIOCGIFADDR ? one->address : htonl(network_mask));
            break;
        case SIOCGIFHWADDR:
            request.ifr_hwaddr.sa_family = one->hardware;
            one->hardware_address().copy(request.ifr_hwaddr.sa_data,
                                         sizeof request.ifr_hwaddr.sa_data);
            break;
        default:
            return fail(EINVAL);
    }
    return call.memory.put(call.word(2), request);
}

}  // namespace glasslog::sim::host
