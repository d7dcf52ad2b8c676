%% The region's journal of promotions, and the request by which a command announces one: JSON texts that the
%% brokers keep as global parameters. The command `warren` reads the journal and writes the request. Pure.
-module(warren_agent_journal).

-export([decode/1, encode/1, decode_request/1, record_role/3, is_running/1]).

-export_type([journal/0, promotion/0, request/0]).

%% role: the last one that was journaled; promotions: oldest first. prepared: in a primary, the last epoch
%% whose offsets its streams are known to have (warren_agent_streams).
-type journal() :: #{role := none | warren_agent_role:role(), promotions := [promotion()],
                     prepared => integer()}.
%% Region `to` takes over the traffic of region `from`. Times are milliseconds since 1970.
%%
%% kind: planned or failover; asked: the kind that a command requested.
%% state: waiting, replaying, done or cancelled; or observed, if another region does the work.
%% boot: of the brokers when it began; closed: when `from` reported that it was closed, by its own clock.
%% noticed: when that report arrived. method: `replica` if it restores a replica;
%% restored_before: the plugin's count of restored messages when it began.
%% dropped: by region, the plugin's count of dropped messages when it began; once it is done, at its end.
%% marks: has a key for each region whose messages are delivered; lacking: why messages may be missing.
%% votes: the voters that elected `to`, if no person did; lag_ms: of its replica then.
%% synchronous: with such queues, whether all that they had confirmed is proven to be restored.
-type promotion() :: #{id := binary(), epoch := non_neg_integer(), from := binary(), to := binary(),
                       kind := binary(), state := binary(), began := integer(), atom() => term()}.
-type request() :: #{id := binary(), epoch := non_neg_integer(), from := binary(), kind := binary(),
                     order => true, votes => [binary()], lag_ms => non_neg_integer()}.

%% Stored promotions that replayed standby copies also have margin_ms, clock, and watermarks under marks.
-define(KEYS, [id, epoch, from, to, kind, asked, state, began, boot, closed, margin_ms, marks, ordered,
               delivered, lacking, clock, ended, noticed, method, restored_before, dropped, votes, lag_ms,
               synchronous]).
%% Promotions that are kept.
-define(MAX_PROMOTIONS, 30).

%% An error for a journal of another version, which must not be replaced.
-spec decode(term()) -> {ok, journal()} | {error, term()}.
decode(not_found) -> {ok, #{role => none, promotions => []}};
decode(Text) ->
    try
        #{<<"v">> := 1, <<"role">> := Fields, <<"promotions">> := Promotions} = Json = json:decode(Text),
        {_, _} = Role = warren_agent_role:from_fields(Fields),
        Prepared = #{prepared => Epoch || #{<<"prepared">> := Epoch} <- [Json], is_integer(Epoch)},
        {ok, Prepared#{role => Role, promotions => [take_keys(Promotion) || Promotion <- Promotions]}}
    catch
        error:Reason -> {error, Reason}
    end.

-spec take_keys(map()) -> map().
take_keys(Json) ->
    #{Key => Value || Key <- ?KEYS, Name <- [atom_to_binary(Key)], #{Name := Value} <- [Json]}.

-spec encode(journal()) -> binary().
encode(#{role := {_, _} = Role, promotions := _} = Journal) ->
    Fields = Journal#{v => 1, role := warren_agent_role:to_fields(Role)},
    iolist_to_binary(warren_agent_text:encode_json(Fields)).

-spec trim([promotion()]) -> [promotion()].
trim(Promotions) -> lists:nthtail(max(0, length(Promotions) - ?MAX_PROMOTIONS), Promotions).

%% none: there is no request, or one of another version.
-spec decode_request(term()) -> none | request().
decode_request(Text) ->
    case warren_agent_parameter:decode_json(Text) of
        #{<<"v">> := 1, <<"id">> := Id, <<"epoch">> := Epoch, <<"from">> := From, <<"kind">> := Kind}
            = Json when is_binary(Id), is_binary(From) ->
            Order = #{order => true || #{<<"order">> := true} <- [Json]},
            (maps:merge(Order, maps:with([votes, lag_ms], take_keys(Json))))
                #{id => Id, epoch => Epoch, from => From, kind => Kind};
        _ -> none
    end.

%% Adds the promotions by which a role differs from the last one, and cancels those that it ends. The first
%% role of a journal is no promotion, nor is a lower one, which an agent may have just after it takes over.
-spec record_role(warren_agent_role:role(), warren_agent_takeover:view(), journal()) -> journal().
record_role(Role, _, #{role := none} = Journal) -> Journal#{role := Role};
record_role(Role, _, #{role := Last} = Journal) when Role =< Last -> Journal;
record_role({Epoch, Whose} = Role, #{now := Now} = View, #{role := Last, promotions := Promotions}) ->
    Before = find_predecessor(Last, Role, View),
    #{role => Role,
      promotions => trim([cancel_if_replaced(Promotion, Whose, Now) || Promotion <- Promotions]
                         ++ [new_promotion(Epoch, Change, View) || Change <- list_changes(Before, Whose)])}.

%% A primary that skips an epoch has missed another region's promotion if a command names that region. A guess
%% would count as a person's word that the region is gone, and restore a stale replica.
-spec find_predecessor(warren_agent_role:role(), warren_agent_role:role(), warren_agent_takeover:view()) ->
          warren_agent_role:assignment().
find_predecessor({Known, Region}, {Epoch, Region},
                 #{region := Region, request := #{epoch := Epoch, from := From}}) when Epoch > Known + 1 ->
    From;
find_predecessor({_, Before}, _, _) -> Before.

%% Which region's traffic goes to which. With active-active, a region that gets its own back has it in its
%% queues. Another shape moves none.
-spec list_changes(warren_agent_role:assignment(), warren_agent_role:assignment()) ->
          [{primary | takeover | handback, binary(), binary()}].
list_changes(Same, Same) -> [];
list_changes(From, To) when is_binary(From), is_binary(To) -> [{primary, From, To}];
list_changes(Before, Taken) when is_map(Before), is_map(Taken) ->
    lists:sort([{handback, By, Lost} || Lost := By <- Before, not is_map_key(Lost, Taken)]
               ++ [{takeover, Lost, By} || Lost := By <- Taken, maps:get(Lost, Before, none) =/= By]);
list_changes(_, _) -> [].

-spec new_promotion(non_neg_integer(), {primary | takeover | handback, binary(), binary()},
                    warren_agent_takeover:view()) -> promotion().
new_promotion(Epoch, {How, From, To}, #{region := Region, now := Now, boot := Boot} = View) ->
    New = #{id => warren_agent_takeover:default_id(Epoch, From), epoch => Epoch, from => From, to => To,
            kind => <<"planned">>, state => <<"observed">>, began => Now},
    case View of
        _ when How =:= handback -> New;
        _ when To =/= Region ->
            Lost = From =/= Region andalso not warren_agent_takeover:is_heard(From, View),
            New#{kind := if Lost -> <<"failover">>; true -> <<"planned">> end};
        %% The command asked all regions who is primary, which this one may have missed.
        #{request := #{epoch := Epoch, id := Id, from := Named, kind := Kind} = Request} ->
            (maps:merge(New, maps:with([votes, lag_ms], Request)))
                #{id := Id, from := if How =:= primary -> Named; true -> From end, kind := Kind,
                  state := <<"waiting">>, boot => Boot, asked => Kind};
        _ -> New#{state := <<"waiting">>, boot => Boot}
    end.

-spec cancel_if_replaced(promotion(), warren_agent_role:assignment(), integer()) -> promotion().
cancel_if_replaced(#{from := From, to := To} = Promotion, Whose, Now) ->
    Serving = if is_map(Whose) -> maps:get(From, Whose, From); true -> Whose end,
    case is_running(Promotion) andalso Serving =/= To of
        true -> Promotion#{state := <<"cancelled">>, ended => Now};
        false -> Promotion
    end.

-spec is_running(promotion()) -> boolean().
is_running(#{state := State}) -> State =:= <<"waiting">> orelse State =:= <<"replaying">>.
