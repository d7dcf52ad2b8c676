%% Keeps a size limit from removing a stream's copies before the primary removes their originals.
%%
%% Retention removes whole segments, and a copy's segments end elsewhere than the original's. For example,
%% east keeps the offsets from 1000 on, and west's segments begin at 700 and at 1400. The same limit may
%% remove west's segment 700. So before a segment ends in west, its members get a limit with room for 700.
%%
%% The streams' coordinator stores the raised limit, for members that restart. RabbitMQ goes on showing the
%% configured one, and applies it when the stream's policy changes. A new primary gets the configured limit
%% back once it has grown by a segment, when the old primary would have removed one too.
-module(warren_replication_retention).

-export([run/1, describe/1, make_room/4, keep_all/2]).
%% Called on the node of a stream's writer.
-export([restore_limit/1]).

-export_type([kept/0]).

%% A stream's first offset, and its size limit in bytes.
-type kept() :: {non_neg_integer(), non_neg_integer()}.
-type settings() :: [{max_bytes | max_age, non_neg_integer()}].

%% Milliseconds between two looks at the streams, and for which a stream's other members are waited for.
-define(INTERVAL, 5000).
-define(PATIENCE, 500).
%% Bytes of the snapshots that a write may add, and of each chunk of a wide gap.
-define(SLACK, 16_384).
-define(GAP, 256).
%% Bytes that later writes may add before retention has run, which it does in a process of its own.
-define(OVERTAKING, 16_777_216).

-spec run(warren_replication_config:config()) -> no_return().
run(Config) ->
    timer:sleep(?INTERVAL),
    _ = [try erpc:call(Node, ?MODULE, restore_limit, [Writer], ?INTERVAL)
         catch _:Reason:Stack -> warren_replication_faults:fall_back(ok, Reason, Stack)
         end || is_serving(), warren_replication_status:read_field(streams, count) =/= 0,
                #{member := {Writer, Node}, vhost := Vhost, name := Name}
                    <- warren_replication_queues:list_streams(Config),
                {ok, Record} <- [rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name))], is_pid(Writer),
                {max_bytes, _} <- warren_replication_osiris:read_retention(Record)],
    run(Config).

%% A standby's limits follow the primary, also if the standby was the primary a moment ago.
-spec is_serving() -> boolean().
is_serving() ->
    Directive = warren_replication_status:read_directive(),
    maps:get(open, Directive, false) andalso not is_map_key(opening, Directive).

%% Returns what a stream with a size limit tells the regions that copy it. It runs on the writer's node, as
%% do the next functions.
-spec describe(pid()) -> #{kept => kept()}.
describe(Writer) ->
    #{kept => {element(1, warren_replication_osiris:read_bounds(Writer)), Limit}
      || {max_bytes, Limit} <- read_settings(Writer)}.

%% Prepares a standby's stream for so many bytes of copies, which end before an offset. A lower limit than the
%% source's stays. With a limit of age, retention also runs once an hour while the next segment fills.
-spec make_room(pid(), Source :: kept(), Bytes :: non_neg_integer(), Until :: non_neg_integer()) -> ok.
make_room(Writer, {First, SourceLimit}, Copied, Until) ->
    Bytes = Copied + count_gap_bytes(Until - element(2, warren_replication_osiris:read_bounds(Writer))),
    Settings = read_settings(Writer),
    maybe
        {_, Limit} ?= lists:keyfind(max_bytes, 1, Settings),
        #{room := Room, size := Segment} ?= Limit >= SourceLimit
            andalso warren_replication_writer:describe_segment(Writer),
        true ?= Room =< Bytes + ?SLACK,
        Later = case lists:keymember(max_age, 1, Settings) of
                    true -> Segment;
                    false -> min(Segment, ?OVERTAKING)
                end,
        raise_limit(Writer, warren_replication_osiris:count_bytes(Writer, First) + Bytes + Later)
    else
        false -> ok
    end.

%% Has a new primary's stream keep all that it has until it has grown by a segment, beside a jump of so many
%% offsets. No promotion fails by it.
-spec keep_all(pid(), Jump :: non_neg_integer()) -> ok.
keep_all(Writer, Jump) ->
    try
        _ = lists:keymember(max_bytes, 1, read_settings(Writer)) andalso
            raise_limit(Writer, warren_replication_osiris:count_bytes(Writer, 0) + count_gap_bytes(Jump)
                                + maps:get(size, warren_replication_writer:describe_segment(Writer))),
        ok
    catch
        _:Reason:Stack -> warren_replication_faults:fall_back(ok, Reason, Stack)
    end.

%% Ends a raised limit once the stream has reached it.
-spec restore_limit(pid()) -> ok.
restore_limit(Writer) ->
    Settings = read_settings(Writer),
    #{retention := InEffect} = warren_replication_writer:describe_segment(Writer),
    case lists:keyfind(max_bytes, 1, InEffect -- Settings) of
        {_, Raised} ->
            case warren_replication_osiris:count_bytes(Writer, 0) + ?SLACK >= Raised of
                true -> set_retention(Writer, Settings);
                false -> ok
            end;
        false -> ok
    end.

-spec count_gap_bytes(Offsets :: integer()) -> non_neg_integer().
count_gap_bytes(Offsets) -> ?GAP * (max(0, Offsets) div warren_replication_chunks:widest_gap()).

-spec raise_limit(pid(), Bytes :: non_neg_integer()) -> ok.
raise_limit(Writer, Bytes) ->
    Raise = fun({max_bytes, Limit}) -> {max_bytes, max(Limit, Bytes + ?SLACK)};
               (Age) -> Age
            end,
    set_retention(Writer, lists:map(Raise, read_settings(Writer))).

%% Each member removes its own segments, and the coordinator may tell them only after the next write. One that
%% does not answer holds up no other.
-spec set_retention(pid(), settings()) -> ok.
set_retention(Writer, Settings) ->
    warren_replication_osiris:store_retention(warren_replication_osiris:find_record(Writer), Settings),
    Update = fun(Member) -> warren_replication_osiris:set_retention(Member, Settings) end,
    UpdateReplicas =
        fun() ->
                warren_replication_parallel:map(Update, warren_replication_osiris:list_replicas(Writer), ok)
        end,
    _ = try erpc:call(node(), UpdateReplicas, ?PATIENCE)
        catch _:Reason:Stack -> warren_replication_faults:fall_back([], Reason, Stack)
        end,
    case Update(Writer) of
        ok -> ok;
        {error, _} -> exit(no_leader)
    end.

-spec read_settings(pid()) -> settings().
read_settings(Writer) ->
    warren_replication_osiris:read_retention(warren_replication_osiris:find_record(Writer)).
